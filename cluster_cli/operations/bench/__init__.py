"""Put load on a frontend or a database, and measure the throughput, latency and errors that clients see."""
