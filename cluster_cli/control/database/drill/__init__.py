"""What `cluster drill` does with a database besides injecting faults."""
