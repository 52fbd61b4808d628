//! Interventions in nodes: crash, restart, wipe.

use ringside_store::{Disk, Instant, Node, NodeId};

use super::Cluster;
use super::host::{Host, State};
use super::transmit::Packet;
use crate::ClusterError;
use crate::journal::{Intervention, Loss};

impl Cluster {
    /// Stops a node. Its memory and the messages in its mailbox are lost; its disk stays.
    ///
    /// # Errors
    ///
    /// Refuses a node that is stopped or unknown; nothing has changed then.
    pub fn crash(&mut self, id: NodeId) -> Result<(), ClusterError> {
        let host = self.host_mut(id)?;
        let State::Up(_) = host.state else { return Err(ClusterError::IsDown(id)) };
        let waiting = host.stop();
        self.record_intervention(Intervention::Crash(id));
        self.lose_mailbox(&waiting);
        Ok(())
    }

    /// Starts a stopped node on its disk.
    ///
    /// # Errors
    ///
    /// Refuses a node that runs or is unknown; nothing has changed then.
    pub fn restart(&mut self, id: NodeId) -> Result<(), ClusterError> {
        self.start(id)?;
        self.record_intervention(Intervention::Restart(id));
        self.process_outputs(id);
        Ok(())
    }

    /// Stops a node, if it runs, and erases its disk.
    ///
    /// # Errors
    ///
    /// Refuses a node that is unknown; nothing has changed then.
    pub fn wipe(&mut self, id: NodeId) -> Result<(), ClusterError> {
        self.check_node(id)?;
        // A node that restarts empty must not reuse the names of its earlier writes.
        let generation = self.hosts[id].disk().generation().saturating_add(1);
        let disk = self.empty_disk(id, generation);
        let host = self.host_mut(id)?;
        let waiting = host.stop();
        host.state = State::Down(Box::new(disk));
        self.record_intervention(Intervention::Wipe(id));
        self.lose_mailbox(&waiting);
        Ok(())
    }

    /// Writes into the journal that a scheduled command was refused.
    pub fn note_refusal(&mut self, reason: &str) {
        self.record_intervention(Intervention::Refused(reason.to_owned()));
    }

    /// Writes into the journal that a command was planned for later. The caller will give it then.
    pub fn note_plan(&mut self, at: Instant, what: &str) {
        self.record_intervention(Intervention::Planned { at, what: what.to_owned() });
    }

    /// Writes into the journal that a planned command was cancelled.
    pub fn note_cancelled(&mut self, what: &str) {
        self.record_intervention(Intervention::Cancelled(what.to_owned()));
    }

    pub(super) fn check_node(&self, id: NodeId) -> Result<(), ClusterError> {
        self.hosts.get(id).map(|_| ()).ok_or(ClusterError::UnknownNode(id))
    }

    pub(super) fn host_mut(&mut self, id: NodeId) -> Result<&mut Host, ClusterError> {
        self.hosts.get_mut(id).ok_or(ClusterError::UnknownNode(id))
    }

    /// Starts a stopped node on its disk. Its outputs are not polled yet.
    pub(super) fn start(&mut self, id: NodeId) -> Result<(), ClusterError> {
        let config = self.config.clone();
        let now = self.now;
        let host = self.host_mut(id)?;
        let State::Down(disk) = &mut host.state else { return Err(ClusterError::IsUp(id)) };
        let disk = std::mem::replace(&mut **disk, Disk::new(id, 0, []));
        host.state = State::Up(Box::new(Node::new(config, disk, now)));
        self.hosts[id].apply_clock(self.time_of_day);
        Ok(())
    }

    /// Loses the messages in the mailbox of a node that stopped. Their senders are not notified, as
    /// with a node that stops in the middle of an operation.
    fn lose_mailbox(&mut self, waiting: &[Packet]) {
        for packet in waiting {
            self.lose(packet.envelope, Loss::Down);
        }
    }
}
