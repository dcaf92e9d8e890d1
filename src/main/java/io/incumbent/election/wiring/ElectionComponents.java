package io.incumbent.election.wiring;

import io.incumbent.election.handover.CommandHandler;
import io.incumbent.election.handover.GroupPoller;
import io.incumbent.election.handover.Handover;
import io.incumbent.election.handover.HandoverWindow;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.ElectionDriver;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.loop.TermConfirmation;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.session.Sessions;
import io.incumbent.election.status.LeadershipStateReader;
import io.incumbent.election.store.ElectionStores;
import java.util.Optional;

/** The parts of an assembled election that its owner drives or exposes. */
public record ElectionComponents(
        ElectionDriver driver,
        CurrentRole currentRole,
        ElectionStores stores,
        NotificationSubscription subscription,
        LeadershipNotifier notifier,
        LeadershipStateReader state,
        Handover handover,
        HandoverWindow handoverWindow,
        GroupPoller poller,
        CommandHandler operators,
        TermConfirmation confirmation,
        RuntimeDirectory directory,
        Optional<Sessions> sessions,
        SplitBrainLog splitBrains) {}
