"""Commands that change running databases, such as switchover and failover.

Each command has a module, such as switchover.py, with two functions: `make_plan` checks the state and returns a
plan, and `carry_out` executes that plan. Code that is specific to one replication mode is in that mode's package.
In each such package, mode.py lists the functions that the commands call.
"""
