//! A blocking HTTPS client for the server of a kubeconfig, on the loopback interface only.

use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use regex_lite::Regex;
use serde_json::Value;
use ureq::tls::{Certificate, ClientCert, PrivateKey, RootCerts, TlsConfig};
use ureq::{Agent, Body, http};

use crate::Result;
use crate::situation::{HttpRequest, JSON};

#[derive(Clone, Debug)]
pub(crate) struct Response {
    pub(crate) code: u16,
    pub(crate) warnings: Vec<String>,
    /// The response body. A non-JSON body is stored as a JSON string.
    pub(crate) body: Value,
}

#[derive(Clone)]
pub(crate) struct HttpsClient {
    agent: Agent,
    address: SocketAddr,
    token: Option<String>,
}

impl HttpsClient {
    /// Uses the first cluster and the first user of the file.
    pub(crate) fn new(kubeconfig: &Path) -> Result<HttpsClient> {
        let config = crate::read(kubeconfig)?;
        HttpsClient::from_text(&config)
            .map_err(|error| format!("{}: {error}", kubeconfig.display()))
    }

    pub(crate) fn from_text(config: &str) -> Result<HttpsClient> {
        let server = kubeconfig_value(config, "server").ok_or("no server")?;
        let address =
            server.strip_prefix("https://").and_then(|rest| rest.parse::<SocketAddr>().ok());
        let address = address.filter(|address| address.ip().is_loopback());
        let address = address.ok_or(format!("{server} is not https://127.0.0.1:PORT"))?;
        let certificate =
            |pem: &[u8]| Certificate::from_pem(pem).map_err(|error| error.to_string());
        let authority =
            read_pem(config, "certificate-authority")?.ok_or("no certificate authority")?;
        let identity =
            match (read_pem(config, "client-certificate")?, read_pem(config, "client-key")?) {
                (Some(cert), Some(key)) => {
                    let key = PrivateKey::from_pem(&key).map_err(|error| error.to_string())?;
                    Some(ClientCert::new_with_certs(&[certificate(&cert)?], key))
                }
                _ => None,
            };
        let tls = TlsConfig::builder()
            .unversioned_rustls_crypto_provider(default_crypto_provider())
            .root_certs(RootCerts::new_with_certs(&[certificate(&authority)?]))
            .client_cert(identity);
        let agent = Agent::config_builder()
            .tls_config(tls.build())
            .proxy(None)
            .max_redirects(0)
            .http_status_as_error(false)
            .user_agent("differential");
        Ok(HttpsClient {
            agent: agent.build().into(),
            address,
            token: kubeconfig_value(config, "token"),
        })
    }

    pub(crate) fn send(&self, request: &HttpRequest) -> Result<Response> {
        self.send_accepting(request, JSON)
    }

    /// Asks for a response of the media type `accept`.
    pub(crate) fn send_accepting(&self, request: &HttpRequest, accept: &str) -> Result<Response> {
        let failed = |error: String| format!("{} {}: {error}", request.method, request.path);
        let mut response =
            self.open(request, accept, Some(Duration::from_secs(120))).map_err(failed)?;
        let warnings = response.headers().get_all("warning").iter();
        let warnings =
            warnings.map(|value| String::from_utf8_lossy(value.as_bytes()).into()).collect();
        let bytes = response.body_mut().read_to_vec().map_err(|error| failed(error.to_string()))?;
        let body = serde_json::from_slice(&bytes);
        let body = body.unwrap_or_else(|_| String::from_utf8_lossy(&bytes).trim().into());
        Ok(Response { code: response.status().as_u16(), warnings, body })
    }

    /// Streams the lines of a watch. It starts from the server's current cache, because waiting for a fresh
    /// one times out with an old etcd.
    pub(crate) fn watch(&self, path: &str) -> Result<impl Iterator<Item = String> + use<>> {
        let response =
            self.open(&HttpRequest::get(format!("{path}?watch=1&resourceVersion=0")), JSON, None)?;
        if !response.status().is_success() {
            return Err(format!("watch {path}: {}", response.status()));
        }
        Ok(BufReader::new(response.into_body().into_reader()).lines().map_while(|line| line.ok()))
    }

    fn open(
        &self,
        request: &HttpRequest,
        accept: &str,
        timeout: Option<Duration>,
    ) -> Result<http::Response<Body>> {
        let mut head = http::Request::builder()
            .method(request.method)
            .uri(format!("https://{}{}", self.address, request.path))
            .header("accept", accept)
            .header("content-type", request.content_type);
        if let Some(token) = &self.token {
            head = head.header("authorization", format!("Bearer {token}"));
        }
        let outgoing = head.body(request.body.as_bytes()).map_err(|error| error.to_string())?;
        let outgoing = self.agent.configure_request(outgoing).timeout_global(timeout).build();
        self.agent.run(outgoing).map_err(|error| error.to_string())
    }
}

#[expect(
    deprecated,
    reason = "ring has no post-quantum key exchange, which loopback does not need"
)]
fn default_crypto_provider() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// The first value of a key in a kubeconfig, which may be JSON or YAML.
fn kubeconfig_value(config: &str, key: &str) -> Option<String> {
    let pattern = Regex::new(&format!(r#"[\s{{"]{key}"?: *(?:"([^"]*)"|([^\s,}}]+))"#)).ok()?;
    let found = pattern.captures(config)?;
    Some(found.get(1).or(found.get(2))?.as_str().to_owned())
}

/// Reads PEM data from the kubeconfig field `KEY-data`, or from the file named by the field `KEY`.
fn read_pem(config: &str, key: &str) -> Result<Option<Vec<u8>>> {
    if let Some(data) = kubeconfig_value(config, &format!("{key}-data")) {
        let decoded = data_encoding::BASE64.decode(data.as_bytes());
        return decoded.map(Some).map_err(|error| format!("{key}-data: {error}"));
    }
    kubeconfig_value(config, key)
        .map(|file| Ok(crate::read(Path::new(&file))?.into_bytes()))
        .transpose()
}
