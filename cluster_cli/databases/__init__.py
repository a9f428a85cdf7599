"""Commands that change running databases, such as switchover and failover.

There is a module for each command, such as switchover.py. Its function `make_plan` checks the state and returns a
plan, and its function `carry_out` executes that plan. Each replication mode has a package for the code that is
specific to it. In each package, mode.py lists the functions that the commands call.
"""
