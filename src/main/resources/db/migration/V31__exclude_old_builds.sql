-- Builds before schema version 17 leave can_consent null, so they can no longer register or claim a term. A leader that
-- rides through an outage could otherwise overlook such a standby, because it may send heartbeats less often.
-- schema_compatibility cannot exclude these builds, because they have the version number of release 0.1.0.
LOCK TABLE instance_metadata IN ACCESS EXCLUSIVE MODE;
UPDATE instance_metadata SET can_consent = false WHERE can_consent IS NULL;
ALTER TABLE instance_metadata ALTER COLUMN can_consent SET NOT NULL;

INSERT INTO schema_compatibility VALUES (31, '0.1.0');
