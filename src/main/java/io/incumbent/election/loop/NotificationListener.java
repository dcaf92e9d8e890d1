package io.incumbent.election.loop;

import io.incumbent.election.store.Notification;

/** Receives the notifications that instances publish, except for lease releases. */
public interface NotificationListener {

    void onNotification(Notification notification);
}
