package io.incumbent.election.redis;

import io.incumbent.election.protocol.Timing;

/**
 * The Lua scripts that operate on the lease. The first argument of every script is the ID of the caller's database.
 *
 * <p>The lease scripts also work with a subset of their keys, which is needed while Redis Cluster migrates a slot.
 * Omitted keys are treated as missing and are not written. The mailbox scripts require both of their keys.
 */
final class LeaseScripts {

    /**
     * General Lua helpers. The {@code keys} table maps the last word of each key name, such as {@code lease}, to the
     * full name. {@code publish} returns its error instead of raising it, because a missing notification only slows
     * down a handover. {@code replication} returns an empty string if INFO is unavailable.
     */
    private static final String HELPERS = """
            local keys = {}
            for _, key in ipairs(KEYS) do keys[string.match(key, '%a+$')] = key end
            local own_database = ARGV[1]
            local function type_of(key) return key and redis.call('TYPE', key).ok or 'none' end
            local function publish(channel, message)
              local result = redis.pcall('PUBLISH', channel, message)
              return type(result) == 'table' and result.err or ''
            end

            local function replication()
              local info = redis.pcall('INFO', 'replication')
              return type(info) == 'string' and info or ''
            end
            """;

    /**
     * Lua helpers for the lease, whose value is {@code bid database ttl stamp}. A key of another Redis type, or a value
     * with an out-of-range TTL, is treated as written by another program.
     *
     * <p>{@code cap_expiry} shortens a lease that has no expiry or would outlast its own TTL. Incumbent never writes
     * such a lease, and capping it is safe because its holder acts for less than one TTL after each renewal. A value
     * written by another program contains no TTL, so the caller's TTL is used instead.
     */
    private static final String LEASE_FUNCTIONS = """
            local function lease_pttl() return keys.lease and redis.call('PTTL', keys.lease) or -2 end
            local function read_lease()
              local key_type = type_of(keys.lease)
              if key_type == 'none' then return nil end
              return key_type == 'string' and redis.call('GET', keys.lease) or '(' .. key_type .. ')'
            end
            local function parse_lease(value)
              local bid, database, ttl = string.match(value or '', '^([%w_.-]+/%d+/?%x*) ([%w_-]+) (%d+) %x+$')
              if ttl and (#ttl > 7 or tonumber(ttl) > ${maxTtl}) then return nil end
              return bid, database, ttl
            end
            local function cap_expiry(default_ttl)
              local value = read_lease()
              local _, _, holder_ttl = parse_lease(value)
              local remaining, limit = lease_pttl(), tonumber(holder_ttl or default_ttl)
              if value and (remaining < 0 or remaining > limit) then
                redis.call('SET', keys.lease, value, 'PX', limit)
              end
            end
            """.replace("${maxTtl}", Long.toString(Timing.MAX_TTL.toMillis()));

    /**
     * Lua helpers for the <em>copy</em>, which is the term that is cached in Redis. It is treated as absent unless it
     * has at most 18 digits, its checksum matches, and it belongs to the caller's database. Terms are compared as
     * strings, because Lua numbers are exact only up to 2^53.
     *
     * <p>The copy's {@code epoch} changes whenever the copy has been lost. It is part of the witness, with which Redis
     * proves after a PostgreSQL promotion that it has seen every leader (see {@code Continuity}). A leader that may act
     * without its lease clears the epoch, because an expired lease then does not prove that this leader has stopped.
     */
    private static final String TERM_FUNCTIONS = """
            local function checksum(term, bid, hostname, since, database)
              return redis.sha1hex(table.concat({keys.term, term, bid, hostname, since, database}, '\\n'))
            end
            local function no_copy(problem)
              return {term = '0', bid = '', hostname = '', since = '', epoch = '', problem = problem}
            end
            local function read_copy()
              local key_type = type_of(keys.term)
              if key_type ~= 'hash' then return no_copy(key_type == 'none' and '' or 'unreadable') end
              local term, bid, hostname, since, database, check, epoch = unpack(
                  redis.call('HMGET', keys.term, 'term', 'bid', 'hostname', 'since', 'database', 'check', 'epoch'))
              if not term then return no_copy('') end
              if not (bid and hostname and since and database and check)
                  or #term > 18 or not string.match(term, '^[1-9]%d*$')
                  or checksum(term, bid, hostname, since, database) ~= check then
                return no_copy('unreadable')
              end
              if database ~= own_database then return no_copy('other') end
              epoch = string.match(epoch or '', '^%x+$') or ''
              return {term = term, bid = bid, hostname = hostname, since = since, epoch = epoch, problem = ''}
            end
            local function is_greater(a, b)
              return #a > #b or (#a == #b and a > b)
            end
            local function delete_unless_hash(key)
              if type_of(key) ~= 'hash' then redis.call('DEL', key) end
            end
            """;

    /**
     * Lua helpers for releases and reservations. The hash field {@code left} holds the last released bid. Releasing the
     * maximum bid number releases all bids of that instance. A reservation is ignored if it has no expiry or more time
     * remaining than its original duration, which means that its expiry was removed or the clock jumped back.
     */
    private static final String RELEASE_FUNCTIONS = """
            local function covers(released, bid)
              return released == bid or bid and released == string.match(bid, '^[^/]+') .. '/${allBids}'
            end
            local function reserved_for_other(bid)
              if type_of(keys.reserved) ~= 'string' then return 0 end
              local successor, length = string.match(redis.call('GET', keys.reserved), '^([%w_.-]+) (%d+)$')
              local remaining = redis.call('PTTL', keys.reserved)
              if not length or #length > 5 or remaining <= 0 or remaining > tonumber(length) then return 0 end
              return string.match(bid, '^[^/]+') == successor and 0 or remaining
            end
            """.replace("${allBids}", Long.toString(Long.MAX_VALUE));

    /**
     * Builds the array that {@link LeaseReply} reads. A script that sets {@code reports_replicas} also gets the state
     * of the replication, and {@code synchronizations}, which counts how often replicas have connected.
     */
    private static final String DESCRIBE_FUNCTION =
            """
            local reports_replicas = false

            local function synchronizations()
              local stats = reports_replicas and redis.pcall('INFO', 'stats')
              if type(stats) ~= 'string' then return '' end
              local full, partial = string.match(stats, 'sync_full:(%d+)'), string.match(stats, 'sync_partial_ok:(%d+)')
              return full and partial and full .. '+' .. partial or ''
            end

            local function describe(granted, publish_error, reservation)
              local value = read_lease()
              local copy = read_copy()
              return {granted, string.sub(value or '', 1, ${maxLength}), lease_pttl(),
                  copy.term, copy.bid, copy.hostname, copy.since, copy.problem, publish_error or '', reservation or 0,
                  reports_replicas and replication() or '', copy.epoch, synchronizations()}
            end
            """.replace("${maxLength}", Integer.toString(LeaseValue.MAX_LENGTH));

    private static final String PRELUDE =
            HELPERS + LEASE_FUNCTIONS + TERM_FUNCTIONS + RELEASE_FUNCTIONS + DESCRIBE_FUNCTION;

    /**
     * Acquires or renews the lease. The request is rejected if another bid holds the lease, if a higher term is known,
     * or if this bid has already been released. The last check keeps a request that arrives after its own release from
     * acquiring the lease again. A rejection also caps the expiry of the existing lease.
     *
     * <p>A bid has to wait while a free lease is reserved for another instance, unless it already holds a term. Every
     * renewal publishes an empty notification, so that a subscriber that receives nothing knows its connection is dead.
     */
    static final String ACQUIRE = PRELUDE + """
            local bid, ttl, stamp, term = ARGV[2], ARGV[3], ARGV[4], ARGV[5]
            local hostname, since, channel = ARGV[6], ARGV[7], ARGV[8]
            local needs_lease = ARGV[10] == 'true'
            reports_replicas = ARGV[9] == 'true'
            local value = read_lease()
            local holder, database = parse_lease(value)
            if value and not (holder == bid and database == own_database)
                or type_of(keys.term) == 'hash' and covers(redis.call('HGET', keys.term, 'left'), bid)
                or term ~= '0' and is_greater(read_copy().term, term) then
              cap_expiry(ttl)
              return describe(0)
            end
            if not value and term == '0' then
              local reservation = reserved_for_other(bid)
              if reservation > 0 then return describe(0, '', reservation) end
            end
            if keys.lease then
              redis.call('SET', keys.lease, table.concat({bid, own_database, ttl, stamp}, ' '), 'PX', ttl)
            end
            if keys.term and term ~= '0' then
              local epoch = read_copy().epoch
              delete_unless_hash(keys.term)
              redis.call('HSET', keys.term, 'term', term, 'bid', bid, 'hostname', hostname, 'since', since,
                  'database', own_database, 'check', checksum(term, bid, hostname, since, own_database),
                  'epoch', not needs_lease and '' or epoch == '' and stamp or epoch)
              return describe(1, publish(channel, ''))
            end
            return describe(1)
            """;

    /**
     * Marks the bid as released. If the bid holds the lease, this also deletes the lease, reserves it for the
     * successor, if any, and publishes a release notification that contains the bid and the successor.
     */
    static final String RELEASE = PRELUDE + """
            local bid, channel, successor, reservation = ARGV[2], ARGV[3], ARGV[4], ARGV[5]
            if keys.term then
              delete_unless_hash(keys.term)
              redis.call('HSET', keys.term, 'left', bid)
            end
            local holder, database = parse_lease(read_lease())
            if not covers(bid, holder) or database ~= own_database then return {0} end
            for _, key in ipairs({keys.lease, keys.reserved}) do redis.call('DEL', key) end
            if keys.reserved and successor ~= '' then
              redis.call('SET', keys.reserved, successor .. ' ' .. reservation, 'PX', reservation)
            end
            publish(channel, bid .. (successor == '' and '' or ' ' .. successor))
            return {1}
            """;

    /** Returns the state of the replication on the node that has the given key. */
    static final String READ_REPLICATION = HELPERS + "return replication()";

    /** Publishes a notification and returns the error, or an empty string if there was none. */
    static final String NOTIFY = PRELUDE + """
            local message, channel = ARGV[2], ARGV[3]
            return {keys.lease and publish(channel, message) or ''}
            """;

    /**
     * Tries the commands of {@link #ACQUIRE} on the reservation's key, if that is unused, and leaves nothing behind. It
     * fails if a command is denied or Redis rejects writes. SET comes first, because Redis checks its memory limit only
     * before the first write of a script. DEL is tried before HSET, so that a denied DEL cannot leave the hash behind.
     */
    static final String CHECK_ACCESS = PRELUDE + """
            local key = keys.reserved
            if key and type_of(key) == 'none' then
              redis.call('SET', key, '', 'XX')
              redis.call('DEL', key)
              redis.call('GET', key)
              redis.call('HGET', key, 'check')
              redis.call('HMGET', key, 'check')
              redis.call('HSET', key, 'check', '')
              redis.call('DEL', key)
            end
            return describe(0)
            """;

    /** Returns the state of the lease without acquiring it, after capping its expiry if necessary. */
    static final String READ = PRELUDE + """
            local ttl = ARGV[2]
            cap_expiry(ttl)
            return describe(0)
            """;

    /**
     * Lua helpers for the consent mailbox, which is stored in the hash of the term. A request is valid only
     * while the lease has the value that it had when the request was stored. A regular renewal therefore cancels the
     * request without any additional work.
     */
    private static final String MAILBOX_FUNCTIONS = HELPERS + LEASE_FUNCTIONS + """
            local function field(name)
              return type_of(keys.term) == 'hash' and redis.call('HGET', keys.term, name) or ''
            end
            local value = read_lease()
            local holder, database = parse_lease(value)
            """;

    /**
     * Stores a request if its bid holds the lease. Returns the mailbox, followed by the value of the lease, its
     * remaining time, and the state of the replication.
     */
    static final String REQUEST_CONSENT = MAILBOX_FUNCTIONS + """
            local bid, request, channel, message = ARGV[2], ARGV[3], ARGV[4], ARGV[5]
            local holds, info = holder == bid and database == own_database, replication()
            if holds then
              redis.call('HSET', keys.term, 'request', request, 'request_lease', value)
              publish(channel, message)
            end
            return {holds and request or '', field('replies'), field('left'), holds and value or '', lease_pttl(), info}
            """;

    /**
     * Stores a reply, unless it is empty, and returns the mailbox: the request, the replies and the last release. The
     * replies are one line for each instance, newest first. A departure is permanent, so no later reply replaces it.
     * The number of replies is limited, because each stopped instance leaves one behind.
     */
    static final String READ_MAILBOX = MAILBOX_FUNCTIONS + """
            local reply, max_replies = ARGV[2], 256
            if reply ~= '' then
              local instance, lines = string.match(reply, '^%S+'), {reply}
              for line in string.gmatch(field('replies'), '[^\\n]+') do
                if line == instance .. ' departure' then
                  lines[1] = line
                elseif string.match(line, '^%S+') ~= instance and #lines < max_replies then
                  table.insert(lines, line)
                end
              end
              redis.call('HSET', keys.term, 'replies', table.concat(lines, '\\n'))
            end
            local valid = database == own_database and field('request_lease') == value
            return {valid and field('request') or '', field('replies'), field('left')}
            """;

    private LeaseScripts() {}
}
