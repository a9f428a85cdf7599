"""Record the state of each node after a run, so that the next run applies only the required roles."""
