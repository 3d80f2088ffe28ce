//! A blocking HTTPS client that connects to loopback addresses only.

use std::io::{self, BufRead, BufReader, ErrorKind, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;

use prova_apimachinery::message::{Request, Response};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer, ServerName};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use crate::kubeconfig::Kubeconfig;
use crate::server_limits;

/// The largest response that [`LoopbackClient::send`] reads.
const MAX_RESPONSE_BYTES: u64 = 1 << 30;

/// A client for one server. It trusts only that server's CA.
#[derive(Clone)]
pub struct LoopbackClient {
    address: SocketAddr,
    tls: Arc<ClientConfig>,
    /// The bearer token; empty for none. Defaults to the administrator's.
    pub token: String,
    /// The read and write timeout.
    pub timeout: Option<Duration>,
}

impl LoopbackClient {
    /// Creates a client that authenticates as the administrator in the kubeconfig.
    ///
    /// Errors: `InvalidInput` when the server is not `https://` with a loopback IP address (a name
    /// could resolve to anything), `InvalidData` when the certificate cannot be read.
    pub fn new(kubeconfig: &Kubeconfig) -> io::Result<LoopbackClient> {
        LoopbackClient::for_url(&kubeconfig.server, kubeconfig)
    }

    /// A client of the control port, which stays open while the API server is down.
    ///
    /// Errors: as for [`LoopbackClient::new`].
    pub fn for_control_port(kubeconfig: &Kubeconfig) -> io::Result<LoopbackClient> {
        LoopbackClient::for_url(&kubeconfig.clock, kubeconfig)
    }

    fn for_url(url: &str, kubeconfig: &Kubeconfig) -> io::Result<LoopbackClient> {
        let address = url.strip_prefix("https://");
        let address = address.and_then(|rest| rest.parse::<SocketAddr>().ok());
        let address = address.filter(|address| address.ip().is_loopback());
        let address = address.ok_or(ErrorKind::InvalidInput)?;
        let authority = CertificateDer::from_pem_slice(kubeconfig.authority.as_bytes());
        let mut roots = RootCertStore::empty();
        roots.add(authority.map_err(invalid_data)?).map_err(invalid_data)?;
        let tls = ClientConfig::builder_with_provider(crate::tls_certificates::crypto_provider())
            .with_safe_default_protocol_versions()
            .map_err(io::Error::other)?
            .with_root_certificates(roots)
            .with_no_client_auth();
        let token = kubeconfig.users.first().map(|(_, token)| token.clone()).unwrap_or_default();
        Ok(LoopbackClient {
            address,
            tls: Arc::new(tls),
            token,
            timeout: Some(server_limits::IDLE_TIMEOUT),
        })
    }

    /// Presents a client certificate from now on. Both arguments are DER, the key in PKCS #8.
    ///
    /// Errors: `InvalidData` when the key cannot be read.
    pub fn set_certificate(&mut self, certificate: &[u8], key: &[u8]) -> io::Result<()> {
        let tls = Arc::make_mut(&mut self.tls);
        let key = PrivatePkcs8KeyDer::from(key.to_vec()).into();
        let key = tls.crypto_provider().key_provider.load_private_key(key).map_err(invalid_data)?;
        let certified = CertifiedKey::new(vec![certificate.to_vec().into()], key);
        tls.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(certified));
        Ok(())
    }

    /// Sends a request and reads its whole response. The request's `caller` is not sent.
    ///
    /// Errors: the connection fails, or the response is not HTTP.
    pub fn send(&self, request: &Request) -> io::Result<Response> {
        let (mut response, body) = self.send_streaming(request)?;
        body.take(MAX_RESPONSE_BYTES).read_to_end(&mut response.body)?;
        Ok(response)
    }

    /// Sends a request and returns the response head and a body reader.
    ///
    /// Errors: the connection fails, or the response is not HTTP.
    pub fn send_streaming(
        &self,
        request: &Request,
    ) -> io::Result<(Response, impl BufRead + use<>)> {
        let Request { method, target, accept, content_type, user_agent, body, .. } = request;
        let bearer = if self.token.is_empty() { "" } else { "Bearer " };
        // In HTTP/1.0 a body ends with its connection, so there are no chunks to decode.
        let head = format!(
            "{method} {target} HTTP/1.0\r\nHost: {}\r\nAuthorization: {bearer}{}\r\n\
             Accept: {accept}\r\nContent-Type: {content_type}\r\nUser-Agent: {user_agent}\r\n\
             Content-Length: {}\r\n\r\n",
            self.address,
            self.token,
            body.len()
        );
        let mut stream = self.connect()?;
        stream.write_all(&[head.as_bytes(), body].concat())?;
        stream.flush()?;
        let mut reader = BufReader::new(stream);
        Ok((read_head(&mut reader)?, reader))
    }

    /// Opens a TLS connection for sending and receiving raw bytes. The handshake is performed on first use.
    ///
    /// Errors: the connection fails.
    pub fn connect(&self) -> io::Result<StreamOwned<ClientConnection, TcpStream>> {
        let socket = TcpStream::connect_timeout(&self.address, server_limits::HANDSHAKE_TIMEOUT)?;
        socket.set_nodelay(true)?;
        socket.set_read_timeout(self.timeout)?;
        socket.set_write_timeout(self.timeout)?;
        let name = ServerName::from(self.address.ip());
        let session = ClientConnection::new(self.tls.clone(), name).map_err(io::Error::other)?;
        Ok(StreamOwned::new(session, socket))
    }
}

fn invalid_data(error: impl ToString) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, error.to_string())
}

pub(crate) fn read_head(reader: &mut impl BufRead) -> io::Result<Response> {
    let mut head = Vec::new();
    let mut bounded = reader.take(server_limits::MAX_HEAD_BYTES as u64);
    while !head.ends_with(b"\r\n\r\n") {
        if bounded.read_until(b'\n', &mut head)? == 0 {
            return Err(ErrorKind::UnexpectedEof.into());
        }
    }
    let mut headers = [httparse::EMPTY_HEADER; 100];
    let mut parsed = httparse::Response::new(&mut headers);
    parsed.parse(&head).map_err(invalid_data)?;
    let mut response = Response { status: parsed.code.unwrap_or(0), ..Response::default() };
    for header in parsed.headers.iter() {
        let value = String::from_utf8_lossy(header.value).into_owned();
        match header.name.to_ascii_lowercase().as_str() {
            "content-type" => response.content_type = value,
            "retry-after" => response.retry_after = value.parse().ok(),
            "warning" => response.warnings.push(value),
            _ => {}
        }
    }
    Ok(response)
}
