//! Executes commands on a run's cluster. [`Command`] documents the effect of each command.

use ringside_sim::Regions;
use ringside_store::{Instant, Levels, RequestId, Value};

use super::Run;
use crate::format::{Person, Reason};
use crate::run::CommandError;
use crate::scenario::ScenarioError;
use crate::scenario::{
    Command, LatencyModel, Legs, MAX_EVENTS, Planned, Service, UserRequest, Workload, check, legs,
    link_endpoints,
};

impl Run {
    /// Executes a command. Returns the request ID if the command sends a client request.
    ///
    /// # Errors
    ///
    /// Fails if a value is invalid or the cluster's state does not allow the command. Nothing has changed in that case.
    pub(crate) fn execute(&mut self, command: &Command) -> Result<Option<RequestId>, CommandError> {
        let cluster = &mut self.cluster;
        match command {
            // `Ask` is a read or write by a person, a named client such as Ann.
            Command::Put { .. }
            | Command::Get { .. }
            | Command::Delete { .. }
            | Command::Ask { .. }
            | Command::Request(_) => return self.start_request(command).map(Some),
            Command::Retry(person) => {
                let last =
                    self.last_requests.get(person).ok_or(CommandError::NothingToRetry(*person));
                return self.start_request(&last?.clone()).map(Some);
            }
            // Gives the key a starting value on all its replicas.
            Command::Preload { key, value } => {
                _ = cluster.preload(&cluster.key(key), Value::new(value))?;
            }
            // A request can have a fault that holds some of its messages back. `Deliver` releases such messages.
            Command::Deliver(receivers) => cluster.deliver_late(receivers),
            // After `HoldHints`, nodes deliver their hints only on `DeliverHints`.
            Command::HoldHints => cluster.hold_hints(),
            Command::DeliverHints => cluster.deliver_hints(),
            Command::ReleaseHints => cluster.release_hints(),
            // Begins one anti-entropy exchange between the two nodes.
            Command::Sync(node, peer) => cluster.sync(*node, *peer)?,
            // These commands only ask for output. They do not change the cluster.
            Command::Show(_) | Command::ShowClocks(_) => {}
            // Both commands tell clients about the key's versions without a read, so that their next writes replace
            // those versions. The user has a separate client at each node. `Inform` tells the one at the node
            // `through`, or the user's default client if `through` is `None`. `InformPeople` tells every person.
            Command::Inform { key, through } => cluster.inform(&cluster.key(key), *through)?,
            Command::InformPeople { key } => cluster.inform_people(&cluster.key(key)),
            Command::Quorum { n, r, w } => {
                cluster.set_quorum(check::checked_quorum(*n, *r, *w)?)?;
            }
            Command::Levels { read, write } => {
                cluster.set_levels(Levels { read: *read, write: *write })?;
            }
            Command::Workload(workload) => self.set_workload(workload)?,
            Command::Service(service) => self.set_service(service)?,
            Command::Coordinator(choice) => cluster.set_coordinator(*choice),
            Command::Settings(settings) => cluster.set_settings((**settings).clone()),
            Command::Latency(model) => self.set_latency(model)?,
            Command::Legs(leg_delays) => self.set_legs(leg_delays.as_ref())?,
            Command::Regions(regions) => self.set_regions(*regions)?,
            Command::Loss(share) => cluster.set_loss(*share),
            Command::Duplication(share) => cluster.set_duplication(*share),
            Command::Reordering(share) => cluster.set_reordering(*share),
            Command::Chaos(fault_rate) => cluster.set_chaos(*fault_rate),
            Command::Crash(node) => cluster.crash(*node)?,
            Command::Restart(node) => cluster.restart(*node)?,
            Command::Wipe(node) => cluster.wipe(*node)?,
            Command::Pause(node) => cluster.pause(*node)?,
            Command::Resume(node) => cluster.resume(*node)?,
            Command::Slow { node, by } => cluster.slow(*node, *by)?,
            Command::SlowSender { node, by } => cluster.slow_sender(*node, *by)?,
            Command::Clock(clock) => cluster.set_clock(clock.node, clock.to_sim())?,
            Command::Join(node) => cluster.join(*node)?,
            Command::Leave(node) => cluster.leave(*node)?,
            Command::Remove { node, notified_node } => cluster.remove(*node, *notified_node)?,
            Command::Partition(side) => cluster.partition(side)?,
            Command::Isolate(node) => cluster.isolate(*node)?,
            Command::Heal => cluster.heal(),
            Command::Cut(links) => cluster.cut(&link_endpoints(links))?,
            Command::HealLinks(links) => cluster.heal_links(&link_endpoints(links))?,
            // A clogged link holds its messages until it is unclogged.
            Command::Clog(link) => cluster.clog(link.from, link.to)?,
            Command::Unclog(link) => cluster.unclog(link.from, link.to)?,
            Command::SlowLink { from, to, by } => cluster.slow_link(*from, *to, *by)?,
            Command::LossyLink { from, to, share } => cluster.lossy_link(*from, *to, *share)?,
            // Isolates the nodes one after another, and then reconnects them in a different order.
            Command::Swizzle { nodes, every } => cluster.swizzle(nodes, *every)?,
            Command::Hold(message) => cluster.hold(*message)?,
            Command::Release(message) => cluster.release(*message)?,
            Command::Drop(message) => cluster.drop_message(*message)?,
            Command::Duplicate(message) => cluster.duplicate(*message)?,
            Command::Delay { message, by } => cluster.delay(*message, *by)?,
            Command::Plan(planned) => self.plan(planned)?,
            Command::Cancel(number) => self.cancel(*number)?,
        }
        Ok(None)
    }

    /// Sends the client request that `command` describes. If the client is a person (a named client such as Ann),
    /// also remembers the command for [`Command::Retry`].
    fn start_request(&mut self, command: &Command) -> Result<RequestId, CommandError> {
        let Some(UserRequest { client, operation, key, value, through, ttl }) = command.request()
        else {
            unreachable!("only request commands start a request");
        };
        let key = self.cluster.key(key);
        let value = value.map(Value::new);
        // A `Command::Request` may have its own R or W, and faults such as lost messages. `detailed.handling()` returns
        // these options in the form that the cluster takes. A retry repeats the request without the faults.
        let (request_id, retry_command) = if let Command::Request(detailed) = command {
            let result = self.cluster.request_with(
                client,
                operation,
                &key,
                value,
                through,
                detailed.handling(),
            );
            self.own_quorum = result.is_ok().then_some(operation).zip(detailed.quorum);
            (result?, Command::Request(Box::new(detailed.clone().without_faults())))
        } else {
            (
                self.cluster.request_as(client, operation, &key, value, ttl, through)?,
                command.clone(),
            )
        };
        if let Some(person) = Person::of(client) {
            self.last_requests.insert(person, retry_command);
        }
        Ok(request_id)
    }

    fn set_workload(&mut self, workload: &Workload) -> Result<(), CommandError> {
        let result = self.cluster.set_workload(workload.to_sim());
        // Scenario files call the workload `load`.
        result.map_err(|error| ScenarioError::new("load", error.reason()))?;
        self.workload = workload.clone();
        Ok(())
    }

    fn set_service(&mut self, service: &Service) -> Result<(), CommandError> {
        self.cluster.set_service(service.to_sim()?);
        self.service = service.clone();
        Ok(())
    }

    fn set_latency(&mut self, model: &LatencyModel) -> Result<(), CommandError> {
        self.cluster.set_latency(model.to_latency()?);
        self.latency = model.clone();
        Ok(())
    }

    /// Sets separate delays for the four legs of an operation: write, acknowledgement, read and answer. A preset of
    /// these delays may also define regions, so the cluster's regions are updated too.
    fn set_legs(&mut self, leg_delays: Option<&Legs>) -> Result<(), CommandError> {
        let regions = legs::effective_regions(leg_delays, self.regions);
        self.check_regions_match_centres(regions)?;
        self.cluster.set_legs(legs::to_sim(leg_delays)?);
        self.legs = leg_delays.cloned();
        if self.cluster.channels().regions != regions {
            self.cluster.set_regions(regions);
        }
        Ok(())
    }

    /// Sets the network's regions. If `explicit_regions` is `None` and `self.legs` names a preset that defines regions,
    /// the preset's regions are used.
    fn set_regions(&mut self, explicit_regions: Option<Regions>) -> Result<(), CommandError> {
        let regions = legs::effective_regions(self.legs.as_ref(), explicit_regions);
        self.check_regions_match_centres(regions)?;
        self.regions = explicit_regions;
        self.cluster.set_regions(regions);
        Ok(())
    }

    /// Checks that the network has as many regions as the cluster has data centres. A network with one region or none
    /// is also valid, and means that there is no extra delay between data centres.
    fn check_regions_match_centres(&self, regions: Option<Regions>) -> Result<(), CommandError> {
        let centre_count = self.cluster.placement().map(|placement| placement.replicas.len());
        let region_count = regions.map_or(1, |regions| regions.count);
        match centre_count {
            Some(centre_count) if region_count > 1 && usize::from(region_count) != centre_count => {
                Err(CommandError::RegionCountMismatch(centre_count))
            }
            _ => Ok(()),
        }
    }

    /// Adds a command to the schedule.
    ///
    /// # Errors
    ///
    /// Fails if the time has already passed, or if the schedule is full.
    fn plan(&mut self, planned: &Planned) -> Result<(), CommandError> {
        let at = Instant::ZERO + planned.at;
        let now = self.now();
        if at <= now {
            return Err(CommandError::PlanInThePast { at, now });
        }
        if self.schedule.iter().len() >= MAX_EVENTS {
            return Err(CommandError::ScheduleFull);
        }
        self.schedule.add(at, (*planned.command).clone());
        // `record` returns the English description for the journal, and remembers its translation for display.
        self.cluster
            .note_plan(at, &self.journal_translations.record(|| planned.command.describe()));
        Ok(())
    }

    /// Removes a command from the schedule. `number` identifies the command.
    ///
    /// # Errors
    ///
    /// Fails if no command has this number, or if the command was already executed or cancelled.
    fn cancel(&mut self, number: u32) -> Result<(), CommandError> {
        let cancelled = self.schedule.take(number).ok_or(CommandError::NotPlanned(number))?;
        self.cluster
            .note_cancelled(&self.journal_translations.record(|| cancelled.command.describe()));
        Ok(())
    }
}
