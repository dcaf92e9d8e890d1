// A service that sells lamps from only one of several replicas, using fenced transactions.
// Requires the PostgreSQL driver: npm install --no-save pg
const { setTimeout } = require('node:timers/promises')
const { Pool } = require('pg')

const [port, database] = process.argv.slice(2)
if (!database) throw new Error('Specify the Incumbent port and the database URL, for example: node service.js 8080 postgresql://user:password@host/incumbent')

const pool = new Pool({ connectionString: database })
// PostgreSQL closes the connection if a fenced transaction takes too long. Without these listeners, that would crash
// the process.
pool.on('error', () => {})
pool.on('connect', connection => connection.on('error', error => console.log(error.message)))

/** Returns the group and the current term. The term is null unless the local instance is the leader. */
async function leadership() {
  try {
    const response = await fetch(`http://localhost:${port}/leadership`, { signal: AbortSignal.timeout(300) })
    return await response.json()
  } catch (cause) {
    throw new Error(`no response from Incumbent on port ${port}`, { cause })
  }
}

/** Runs the work in a transaction that commits only if the term is still current. */
async function fenced({ group, term }, work) {
  const connection = await pool.connect()
  try {
    await connection.query('BEGIN')
    const result = await work(connection)
    // Call the fence last. It protects the earlier writes too, and allows only 2 seconds until the commit.
    await connection.query('SELECT incumbent.incumbent_fence($1, $2)', [group, term])
    await connection.query('COMMIT')
    connection.release()
    return result
  } catch (error) {
    connection.release(error) // Closes the connection, which rolls back the transaction.
    throw error
  }
}

async function sell(connection) {
  const sold = await connection.query("UPDATE shop.stock SET amount = amount - 1 WHERE item = 'lamp' RETURNING amount")
  return sold.rows[0].amount
}

async function main() {
  for (;; await setTimeout(1000)) {
    try {
      const state = await leadership()
      console.log(state.term ? `sold a lamp (term ${state.term}), ${await fenced(state, sell)} left` : 'standing by')
    } catch (error) {
      console.log('sale failed:', error.message || error.code)
    }
  }
}

main()
