"""Install and query the servers of Spark."""
