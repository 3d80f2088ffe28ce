//! A port of 127.0.0.1 that can refuse connections and accept them again.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};

use tokio::net::TcpSocket;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;

use crate::accept_connections::Acceptor;

/// The length of the listen queue.
const BACKLOG: u32 = 1024;

#[derive(Debug)]
pub(crate) struct ListeningPort {
    pub(crate) address: SocketAddr,
    runtime: Handle,
    acceptor: Acceptor,
    /// The task that accepts connections, and owns the listening socket.
    accepting: Option<JoinHandle<()>>,
    /// While the port is closed, a bound socket keeps the operating system from reassigning it.
    reserved: Option<TcpSocket>,
}

impl ListeningPort {
    /// Listens on a port; 0 picks a free one.
    pub(crate) fn listen(
        number: u16,
        runtime: &Handle,
        acceptor: Acceptor,
    ) -> io::Result<ListeningPort> {
        let socket = bind((Ipv4Addr::LOCALHOST, number).into())?;
        let (address, runtime) = (socket.local_addr()?, runtime.clone());
        let mut port =
            ListeningPort { address, runtime, acceptor, accepting: None, reserved: Some(socket) };
        port.open()?;
        Ok(port)
    }

    /// Opens the port. It accepts connections as soon as this returns.
    pub(crate) fn open(&mut self) -> io::Result<()> {
        if self.accepting.is_none() {
            let socket = self.reserved.take().map_or_else(|| bind(self.address), Ok)?;
            let _context = self.runtime.enter();
            let listener = socket.listen(BACKLOG)?;
            self.accepting =
                Some(self.runtime.spawn(self.acceptor.clone().run_accept_loop(listener)));
        }
        Ok(())
    }

    /// Refuses new connections. Existing ones stay open.
    pub(crate) fn close(&mut self) {
        if let Some(task) = self.accepting.take() {
            task.abort();
            let _ = self.runtime.block_on(task);
            self.reserved = bind(self.address).ok();
        }
    }
}

fn bind(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    // On Unix, `SO_REUSEADDR` keeps earlier connections from blocking the port. On Windows, it would allow
    // other sockets to share the port.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(address)?;
    Ok(socket)
}
