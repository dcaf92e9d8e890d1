/** Reads values from a webhook request. A {@code Location} names a header, a query parameter or a body field. */
package io.incumbent.webhook.intake.request;
