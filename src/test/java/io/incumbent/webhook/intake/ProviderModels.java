package io.incumbent.webhook.intake;

import static io.incumbent.webhook.intake.ProviderModel.Format.form;
import static io.incumbent.webhook.intake.ProviderModel.Format.json;
import static io.incumbent.webhook.intake.ProviderModel.provider;
import static io.incumbent.webhook.intake.ProviderSigner.MILLIS;
import static io.incumbent.webhook.intake.ProviderSigner.NOW;
import static io.incumbent.webhook.intake.ProviderSigner.SECONDS;
import static io.incumbent.webhook.intake.ProviderSigner.URL;
import static io.incumbent.webhook.intake.ProviderSigner.base64;
import static io.incumbent.webhook.intake.ProviderSigner.base64OfBody;
import static io.incumbent.webhook.intake.ProviderSigner.discord;
import static io.incumbent.webhook.intake.ProviderSigner.hex;
import static io.incumbent.webhook.intake.ProviderSigner.hexOfBody;
import static io.incumbent.webhook.intake.ProviderSigner.sendGrid;
import static io.incumbent.webhook.intake.ProviderSigner.slackStyle;
import static io.incumbent.webhook.intake.ProviderSigner.standardWebhooks;
import static io.incumbent.webhook.intake.ProviderSigner.stripeStyle;
import static io.incumbent.webhook.intake.ProviderSigner.tokenInBody;
import static io.incumbent.webhook.intake.ProviderSigner.tokenInHeader;
import static io.incumbent.webhook.intake.ProviderSigner.tokenInQuery;
import static io.incumbent.webhook.intake.ProviderSigner.withSecret;
import static io.incumbent.webhook.intake.ProviderSigner.withSecretAndUrl;
import static java.util.stream.Collectors.joining;

import io.incumbent.webhook.intake.ProviderSigner.Request;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Models every provider from its own documentation. Never derive a model from {@code senders.properties}.
 *
 * <p>Only documented guarantees hold. An ID is {@code $shared} unless the provider states that it is unique. Content is
 * {@code $same} unless the body contains something, such as a precise timestamp, that differs between events.
 */
final class ProviderModels {

    private ProviderModels() {}

    static List<ProviderModel> all() {
        return Stream.of(withUniqueIds(), withSharedIds(), withOptionalIds(), withoutIds(), withBatches())
                .flatMap(List::stream)
                .toList();
    }

    private static List<ProviderModel> withUniqueIds() {
        var standardEvent = json("{'data':'$same'}").withHeader("webhook-id", "$unique");
        return List.of(
                provider("discord-interactions", discord(), json("{'id':'$unique','type':2,'data':'$same'}")),
                provider("gitlab-signed", standardWebhooks(), standardEvent).withRecognizableRetries(),
                // Each destination receives the same event with its own notification ID.
                provider(
                        "paddle",
                        withSecret(ProviderModels::signPaddle),
                        json("{'event_id':'$unique','notification_id':'$attempt','data':'$same'}")),
                provider(
                                "razorpay",
                                hexOfBody("SHA256", "X-Razorpay-Signature", ""),
                                json("{'payload':'$same'}").withHeader("x-razorpay-event-id", "$unique"))
                        .withRecognizableRetries(),
                // The subscriptions of a topic share the event ID, and can select the same fields.
                provider(
                                "shopify",
                                base64OfBody("X-Shopify-Hmac-SHA256", ""),
                                json("{'id':1,'note':'$same'}")
                                        .withHeaders(Map.of(
                                                "X-Shopify-Topic", "orders/updated",
                                                "X-Shopify-Event-Id", "$shared",
                                                "X-Shopify-Webhook-Id", "$unique")))
                        .withRecognizableRetries(),
                provider(
                                "square",
                                withSecretAndUrl(ProviderModels::signSquare),
                                json("{'event_id':'$unique','data':'$same'}"))
                        .withRecognizableRetries(),
                provider("standard-webhooks", standardWebhooks(), standardEvent).withRecognizableRetries(),
                provider(
                        "stripe",
                        stripeStyle("Stripe-Signature", SECONDS, ","),
                        json("{'id':'$unique','pending_webhooks':'$attempt','data':'$same'}")),
                provider(
                                "twitch",
                                withSecret(ProviderModels::signTwitch),
                                json("{'event':'$same'}")
                                        .withHeaders(Map.of(
                                                "Twitch-Eventsub-Message-Id", "$unique",
                                                "Twitch-Eventsub-Message-Type", "notification")))
                        .withRecognizableRetries(),
                provider(
                                "workos",
                                stripeStyle("WorkOS-Signature", MILLIS, ", "),
                                json("{'id':'$unique','data':'$same'}"))
                        .withRecognizableRetries(),
                // The user writes the body of a trigger, and often puts the ticket number in its id field.
                provider(
                        "zendesk",
                        withSecret(ProviderModels::signZendesk),
                        json("{'id':'$shared','status':'$same'}")
                                .withHeader("X-Zendesk-Webhook-Invocation-Id", "$unique")));
    }

    private static List<ProviderModel> withSharedIds() {
        return List.of(
                // An ID is unique only in combination with its source. In binary mode, both are headers.
                provider(
                        "cloudevents",
                        tokenInHeader("Authorization", "Bearer "),
                        json("{'source':'$unique','id':'$shared','data':'$same'}"),
                        json("{'id':'$shared','state':'$same'}")
                                .withHeaders(Map.of("ce-source", "$unique", "ce-id", "$shared")),
                        json("{'source':'shop','id':'$unique','data':'$same'}").batchedIn("[$events]")),
                provider(
                        "coinbase-commerce",
                        hexOfBody("SHA256", "X-CC-Webhook-Signature", ""),
                        json("{'attempt_number':'$attempt','event':{'id':'$shared','data':'$data'}}")),
                // Two webhooks can receive different payloads with the same delivery ID.
                provider(
                                "github",
                                hexOfBody("SHA256", "X-Hub-Signature-256", "sha256="),
                                json("{'action':'$data'}").withHeader("X-GitHub-Delivery", "$shared"),
                                json("{'action':'$same'}").withHeader("X-GitHub-Delivery", "$unique"))
                        .withRecognizableRetries(),
                provider(
                        "intercom",
                        hexOfBody("SHA1", "X-Hub-Signature", "sha1="),
                        json("{'id':'$shared','delivery_attempts':'$attempt','data':'$data'}")),
                // The ID is unique only within one site.
                provider(
                                "jira",
                                hexOfBody("SHA256", "X-Hub-Signature", "sha256="),
                                json("{'issue':'$data'}").withHeader("X-Atlassian-Webhook-Identifier", "$shared"))
                        .withRecognizableRetries(),
                provider(
                        "linear",
                        hexOfBody("SHA256", "Linear-Signature", ""),
                        json("{'data':'$data','webhookTimestamp':" + MILLIS + "}")
                                .withHeader("Linear-Delivery", "$shared")),
                // The ID is unique only within one day.
                provider(
                        "mailgun",
                        withSecret(ProviderModels::signMailgun),
                        json("{'signature':$signature,'event-data':{'id':'$shared','timestamp':'$data'}}")),
                provider(
                        "monday",
                        tokenInQuery(),
                        json("{'event':{'triggerUuid':'$shared','isRetry':'$attempt','value':'$data'}}")),
                // The header identifies the delivery. Nothing is guaranteed about the ID in the body.
                provider(
                                "pagerduty",
                                hexOfBody("SHA256", "X-PagerDuty-Signature", "v1="),
                                json("{'event':{'id':'$shared','data':'$data'}}")
                                        .withHeader("X-Webhook-Id", "$unique"))
                        .withRecognizableRetries(),
                provider("paypal", tokenInQuery(), json("{'id':'$shared','resource':'$data'}")),
                // Update IDs belong to one bot, and restart at a random value after an idle week.
                provider(
                                "telegram",
                                tokenInHeader("X-Telegram-Bot-Api-Secret-Token", ""),
                                json("{'update_id':'$shared','message':'$data'}"))
                        .withRecognizableRetries(),
                // An action is sent to the webhook of every model that it involves.
                provider(
                        "trello",
                        withSecretAndUrl(ProviderModels::signTrello),
                        json("{'action':{'id':'$shared'},'model':{'id':'$data'}}")),
                provider(
                        "typeform",
                        base64OfBody("Typeform-Signature", "sha256="),
                        json("{'event_id':'$shared','form_response':'$data'}")),
                provider(
                        "vercel",
                        hexOfBody("SHA1", "x-vercel-signature", ""),
                        json("{'id':'$shared','payload':'$data'}")));
    }

    private static List<ProviderModel> withOptionalIds() {
        var event = json("{'state':'$same'}");
        var callback = form("CallSid=CA1&Digits=$same");
        return List.of(
                // Bitbucket Data Center does not send the header.
                provider(
                        "bitbucket",
                        hexOfBody("SHA256", "X-Hub-Signature", "sha256="),
                        event.withHeader("X-Request-UUID", "$unique"),
                        event),
                // Versions before 17.4 send no key. Recursive webhooks share the event UUID.
                provider(
                        "gitlab",
                        tokenInHeader("X-Gitlab-Token", ""),
                        event.withHeaders(Map.of("Idempotency-Key", "$unique", "X-Gitlab-Event-UUID", "$shared")),
                        event.withHeader("X-Gitlab-Event-UUID", "$shared")),
                // Commands have no ID, and different apps might share one.
                provider(
                        "slack",
                        slackStyle("X-Slack-Signature", "X-Slack-Request-Timestamp"),
                        json("{'type':'event_callback','event_id':'$shared','event':'$data'}"),
                        form("command=deploy&text=$same")),
                provider(
                        "twilio",
                        withSecretAndUrl(ProviderModels::signTwilio),
                        callback.withHeader("I-Twilio-Idempotency-Token", "$unique"),
                        callback));
    }

    private static List<ProviderModel> withoutIds() {
        return List.of(
                provider(
                        "calendly",
                        stripeStyle("Calendly-Webhook-Signature", SECONDS, ","),
                        json("{'created_at':'$data'}")),
                provider("discord", discord(), json("{'type':1,'event':{'timestamp':'$data'}}")),
                // The body only lists the accounts that have changes.
                provider(
                        "dropbox",
                        hexOfBody("SHA256", "X-Dropbox-Signature", ""),
                        json("{'list_folder':{'accounts':['$same']}}")),
                // The time of an event has a resolution of one second.
                provider("mailchimp", tokenInQuery(), form("type=profile&fired_at=$same")),
                // Some events contain neither an ID nor a time.
                provider("paystack", hexOfBody("SHA512", "x-paystack-signature", ""), json("{'data':'$same'}")),
                provider(
                        "sentry",
                        hexOfBody("SHA256", "Sentry-Hook-Signature", ""),
                        json("{'data':'$same'}").withHeader("Request-ID", "$attempt")),
                provider("tradingview", tokenInBody(), json("{'secret':'$secret','id':'$shared','side':'$same'}")),
                provider(
                        "zoom",
                        slackStyle("x-zm-signature", "x-zm-request-timestamp"),
                        json("{'event':'meeting.started','event_ts':'$data'}")));
    }

    /** No provider guarantees that a retried batch has the same members. */
    private static List<ProviderModel> withBatches() {
        return List.of(
                provider(
                        "alertmanager",
                        tokenInHeader("Authorization", "Bearer "),
                        json("{'fingerprint':'$same'}").batchedIn("{'groupKey':'g','alerts':[$events]}")),
                provider(
                        "asana",
                        hexOfBody("SHA256", "X-Hook-Signature", ""),
                        json("{'resource':{'gid':'$shared'},'created_at':'$data'}")
                                .batchedIn("{'events':[$events]}")),
                // Publishers choose the IDs.
                provider(
                        "eventgrid",
                        tokenInQuery(),
                        json("{'id':'$shared','eventTime':'$data'}").batchedIn("[$events]")),
                // OneDrive notifications have no ID and do not describe the change.
                provider(
                        "graph",
                        tokenInBody(),
                        json("{'id':'$unique','clientState':'$secret','resource':'$same'}")
                                .batchedIn("{'value':[$events]}"),
                        json("{'clientState':'$secret','resource':'$same'}").batchedIn("{'value':[$events]}")),
                provider(
                        "hubspot",
                        withSecretAndUrl(ProviderModels::signHubSpot),
                        json("{'eventId':'$shared','attemptNumber':'$attempt','occurredAt':'$data'}")
                                .batchedIn("[$events]")),
                // An entry can consist of only the object, the names of the changed fields and a time in seconds.
                provider(
                        "meta",
                        hexOfBody("SHA256", "X-Hub-Signature-256", "sha256=").withSetting("verify-token", "any"),
                        json("{'id':'$shared','changed_fields':['$same']}").batchedIn("{'entry':[$events]}")),
                provider(
                        "okta",
                        tokenInHeader("Authorization", ""),
                        json("{'uuid':'$unique','outcome':'$same'}")
                                .batchedIn("{'eventId':'$shared','data':{'events':[$events]}}")),
                provider(
                        "sendgrid",
                        sendGrid(),
                        json("{'sg_event_id':'$unique','event':'$same'}").batchedIn("[$events]")));
    }

    private static void signHubSpot(Request request) {
        request.headers.put("X-HubSpot-Request-Timestamp", MILLIS);
        request.headers.put("X-HubSpot-Signature-v3", base64("SHA256", "POST" + URL + request.body + MILLIS));
    }

    private static void signMailgun(Request request) {
        var token = "0123456789";
        request.body = request.body.replace(
                "$signature",
                "{\"timestamp\":\"%s\",\"token\":\"%s\",\"signature\":\"%s\"}"
                        .formatted(SECONDS, token, hex("SHA256", SECONDS + token)));
    }

    private static void signPaddle(Request request) {
        request.headers.put("Paddle-Signature", "ts=" + SECONDS + ";h1=" + hex("SHA256", SECONDS + ":" + request.body));
    }

    private static void signSquare(Request request) {
        request.headers.put("x-square-hmacsha256-signature", base64("SHA256", URL + request.body));
    }

    private static void signTrello(Request request) {
        request.headers.put("X-Trello-Webhook", base64("SHA1", request.body + URL));
    }

    private static void signTwilio(Request request) {
        var fields = Stream.of(request.body.split("&")).sorted().map(field -> field.replace("=", ""));
        request.headers.put("X-Twilio-Signature", base64("SHA1", URL + fields.collect(joining())));
    }

    private static void signTwitch(Request request) {
        var signed = request.headers.get("Twitch-Eventsub-Message-Id") + NOW + request.body;
        request.headers.put("Twitch-Eventsub-Message-Timestamp", NOW.toString());
        request.headers.put("Twitch-Eventsub-Message-Signature", "sha256=" + hex("SHA256", signed));
    }

    private static void signZendesk(Request request) {
        request.headers.put("X-Zendesk-Webhook-Signature-Timestamp", NOW.toString());
        request.headers.put("X-Zendesk-Webhook-Signature", base64("SHA256", NOW + request.body));
    }
}
