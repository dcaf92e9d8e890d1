-- Creates the table that service.js and Scheduler.java use, and a role that can write to it in fenced transactions.
-- Run this script as an administrator in the `incumbent` database, after an instance has created its own tables there.
-- See docs/concepts/fencing.md for why each privilege is needed.
CREATE ROLE shop LOGIN PASSWORD 'secret';
GRANT CONNECT ON DATABASE incumbent TO shop;
GRANT USAGE ON SCHEMA incumbent TO shop;
GRANT EXECUTE ON FUNCTION incumbent.incumbent_fence TO shop;

CREATE SCHEMA shop;
CREATE TABLE shop.stock (item text PRIMARY KEY, amount int NOT NULL);
INSERT INTO shop.stock VALUES ('lamp', 100);
GRANT USAGE ON SCHEMA shop TO shop;
GRANT SELECT, UPDATE ON shop.stock TO shop;
