//! The network requests of commands in containers.

use prova_shell::{NetworkReply, NetworkRequest};

use crate::wire::Cx;
use crate::wire::process_messages::RequestOrigin;

use super::Runtime;

impl Runtime {
    pub(super) fn send_network_request(
        &mut self,
        cx: &mut Cx<'_>,
        origin: RequestOrigin,
        _request: NetworkRequest,
    ) {
        self.on_network_reply(cx, origin, NetworkReply::NotSimulated("the network".to_owned()));
    }
}
