"""Apache Spark in standalone mode."""
