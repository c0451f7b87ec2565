"""Lemmas: each possible leader has every acknowledged record, and no truncation removes one.

The argument is for two brokers, as declared: a log is cut only on the word of the other broker.
"""

from __future__ import annotations

from quorate.models.kafka import (
    Broker,
    EpochRequest,
    EpochResponse,
    ExpandIsr,
    Fetch,
    FetchResponse,
    Kafka,
    LeaderAndIsr,
    Log,
    Record,
    Role,
)
from quorate.models.language import ghost, history, lemma, only, proof_of, uses

from ..sampled.missed_leader_epoch_fixed import Fixed


class Model(Fixed):
    pass


def agree(first: list[Record], second: list[Record], end: int) -> bool:
    """Return whether both logs reach this offset, and are equal below it."""
    return end <= len(first) and end <= len(second) and all(first[i] == second[i] for i in range(end))


def truncates_in(broker: Broker, epoch: int) -> bool:
    """Return whether the broker may still cut its log in this epoch."""
    return broker.role is Role.TRUNCATING and broker.epoch == epoch


def has_truncated(broker: Broker, epoch: int) -> bool:
    """Return whether the broker will never again cut its log in this epoch."""
    return epoch <= broker.epoch and not truncates_in(broker, epoch)


@proof_of("no_data_loss", "no_divergence")
class Proof(Model):
    committed: Log = ghost([])

    @history
    def record_commits(self, before: Kafka) -> None:
        for broker in self.brokers:
            if len(broker.acknowledged) > len(self.committed):
                self.committed = list(broker.acknowledged)

    def leads_until(self, broker: Broker, epoch: int) -> bool:
        """Return whether the broker is the leader of every epoch from its own to this one."""
        return all(
            m.message.leader == broker.id for m in self.sent(LeaderAndIsr) if broker.epoch <= m.message.epoch <= epoch
        )

    def is_shut_out(self, broker: Broker, since: int) -> bool:
        return (
            broker.id in only(self.controllers).removed
            and all(m.message.epoch < since for m in self.under_way(ExpandIsr))
            and all(broker.id not in m.message.isr for m in self.sent(LeaderAndIsr) if m.message.epoch >= since)
        )

    def may_lead(self, broker: Broker) -> bool:
        controller = only(self.controllers)
        return (
            broker.id not in controller.removed
            or any(m.message == ExpandIsr(controller.epoch, broker.id) for m in self.under_way(ExpandIsr))
            or any(
                m.message.leader == broker.id and all(other.epoch <= m.message.epoch for other in self.brokers)
                for m in self.sent(LeaderAndIsr)
            )
        )

    def spares(self, response: EpochResponse, broker: Broker, end: int) -> bool:
        return end <= response.end and all(
            broker.log[i].epoch <= response.last_epoch for i in range(len(broker.log)) if i < end
        )

    @lemma
    def the_leader_is_in_sync(self) -> bool:
        return all(not c.removed if c.leader is None else c.leader not in c.removed for c in self.controllers)

    @lemma
    def epochs_are_counted(self) -> bool:
        epoch = only(self.controllers).epoch
        return (
            all(broker.epoch <= epoch for broker in self.brokers)
            and all(m.message.epoch <= epoch for m in self.under_way(ExpandIsr))
            and all(0 < m.message.epoch <= epoch and m.message.leader in m.message.isr for m in self.sent(LeaderAndIsr))
        )

    @lemma
    def an_epoch_has_one_leader(self) -> bool:
        announcements = self.sent(LeaderAndIsr)
        return all(
            a.message.epoch != b.message.epoch or a.message == b.message for a in announcements for b in announcements
        )

    @lemma
    def roles_were_announced(self) -> bool:
        return all(
            (b.role is Role.LEADER) == (b.leader == b.id)
            and b.id not in b.in_sync
            and any(m.message.epoch == b.epoch and m.message.leader == b.leader for m in self.sent(LeaderAndIsr))
            for b in self.brokers
            if b.role is not Role.OFFLINE
        )

    @lemma
    @uses("epochs_are_counted", "roles_were_announced", "fetched_records_are_the_leaders")
    def logs_are_sorted(self) -> bool:
        return all(
            0 < b.log[i].epoch <= b.log[j].epoch <= b.epoch
            for b in self.brokers
            for j in range(len(b.log))
            for i in range(j + 1)
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "logs_are_sorted",
        "fetched_records_are_the_leaders",
    )
    def records_come_from_leaders(self) -> bool:
        return all(
            record.epoch <= self.brokers[m.message.leader].epoch
            for b in self.brokers
            for record in b.log
            for m in self.sent(LeaderAndIsr)
            if m.message.epoch == record.epoch
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "records_come_from_leaders",
        "followers_have_prefixes",
        "fetched_records_are_the_leaders",
    )
    def leaders_have_their_records(self) -> bool:
        return all(
            agree(leader.log, b.log, i + 1)
            for leader in self.brokers
            for b in self.brokers
            for i in range(len(b.log))
            if leader.role is Role.LEADER and b.log[i].epoch == leader.epoch
        )

    @lemma
    @uses("leaders_have_their_records", "followers_have_prefixes", "fetched_records_are_the_leaders")
    def logs_match(self) -> bool:
        return all(
            agree(a.log, b.log, i + 1)
            for a in self.brokers
            for b in self.brokers
            for i in range(len(a.log))
            for j in range(i, len(b.log))
            if a.log[i] == b.log[j]
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "logs_are_sorted",
        "logs_match",
        "responses_name_an_end",
        "fetched_records_are_the_leaders",
    )
    def followers_have_prefixes(self) -> bool:
        return all(
            agree(b.log, leader.log, len(b.log)) and self.leads_until(leader, b.epoch)
            for b in self.brokers
            for leader in self.brokers
            if b.role is Role.FOLLOWER and leader.id != b.id
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "followers_have_prefixes",
    )
    def fetches_report_prefixes(self) -> bool:
        return all(
            m.sender != m.to
            and has_truncated(self.brokers[m.sender], m.message.epoch)
            and self.leads_until(self.brokers[m.to], m.message.epoch)
            and (
                self.brokers[m.to].epoch > m.message.epoch
                or agree(self.brokers[m.sender].log, self.brokers[m.to].log, m.message.offset)
            )
            for m in self.under_way(Fetch)
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "fetches_report_prefixes",
    )
    def leaders_know_prefixes(self) -> bool:
        return all(
            agree(leader.log, b.log, leader.in_sync[b.id])
            and (leader.in_sync[b.id] == 0 or has_truncated(b, leader.epoch))
            for leader in self.brokers
            for b in self.brokers
            if leader.role is Role.LEADER and b.id in leader.in_sync
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "fetches_report_prefixes",
        "logs_are_sorted",
    )
    def fetched_records_are_the_leaders(self) -> bool:
        return all(
            m.sender != m.to
            and has_truncated(self.brokers[m.to], m.message.epoch)
            and m.message.epoch <= leader.epoch
            and m.message.high_watermark <= leader.high_watermark
            and (
                m.message.record is None
                or m.message.epoch < self.brokers[m.to].epoch
                or self.brokers[m.to].role is not Role.FOLLOWER
                or (
                    m.message.offset < len(leader.log)
                    and leader.log[m.message.offset] == m.message.record
                    and m.message.record.epoch <= m.message.epoch
                )
            )
            for leader in self.brokers
            for m in self.under_way(FetchResponse)
            if m.sender == leader.id
        )

    @lemma
    def requests_cover_the_log(self) -> bool:
        return all(
            m.to != b.id
            and m.message.epoch <= b.epoch
            and (not truncates_in(b, m.message.epoch) or all(record.epoch <= m.message.last_epoch for record in b.log))
            for b in self.brokers
            for m in self.under_way(EpochRequest)
            if m.sender == b.id
        )

    @lemma
    def responses_are_not_early(self) -> bool:
        return all(
            m.sender != m.to and all(m.message.epoch <= b.epoch for b in self.brokers)
            for m in self.under_way(EpochResponse)
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "logs_are_sorted",
        "requests_cover_the_log",
    )
    def responses_name_an_end(self) -> bool:
        return all(
            m.message.end <= len(leader.log)
            and (m.message.end == 0 or leader.log[m.message.end - 1].epoch == m.message.last_epoch)
            for leader in self.brokers
            for m in self.under_way(EpochResponse)
            if m.sender == leader.id and truncates_in(self.brokers[m.to], m.message.epoch)
        )

    @lemma
    @uses(
        "the_leader_is_in_sync",
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "fetches_report_prefixes",
        "leaders_know_prefixes",
        "ignored_followers_are_shut_out",
        "watermarks_are_committed",
        "requests_cover_the_log",
        "candidates_have_all_commits",
    )
    def responses_spare_commits(self) -> bool:
        return all(
            self.spares(m.message, b, b.high_watermark)
            and (not self.may_lead(b) or self.spares(m.message, b, len(self.committed)))
            for b in self.brokers
            for m in self.under_way(EpochResponse)
            if m.to == b.id and truncates_in(b, m.message.epoch)
        )

    @lemma
    @uses(
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "the_leader_is_in_sync",
        "removed_followers_are_shut_out",
    )
    def ignored_followers_are_shut_out(self) -> bool:
        return all(
            self.is_shut_out(b, leader.epoch)
            for leader in self.brokers
            for b in self.brokers
            if leader.role is Role.LEADER and b.id != leader.id and b.id not in leader.in_sync
        )

    @lemma
    @uses("epochs_are_counted", "an_epoch_has_one_leader", "roles_were_announced", "the_leader_is_in_sync")
    def removed_followers_are_shut_out(self) -> bool:
        return all(
            self.is_shut_out(b, m.message.epoch)
            for b in self.brokers
            for m in self.sent(LeaderAndIsr)
            if b.id not in m.message.isr and self.brokers[m.message.leader].epoch < m.message.epoch
        )

    @lemma
    @uses(
        "the_leader_is_in_sync",
        "epochs_are_counted",
        "an_epoch_has_one_leader",
        "roles_were_announced",
        "responses_are_not_early",
        "fetches_report_prefixes",
        "leaders_know_prefixes",
        "ignored_followers_are_shut_out",
        "watermarks_are_committed",
        "responses_spare_commits",
    )
    def candidates_have_all_commits(self) -> bool:
        return all(agree(b.log, self.committed, len(self.committed)) for b in self.brokers if self.may_lead(b))

    @lemma
    def watermarks_are_committed(self) -> bool:
        return all(
            agree(b.log, self.committed, b.high_watermark)
            and agree(b.acknowledged, self.committed, len(b.acknowledged))
            for b in self.brokers
        )
