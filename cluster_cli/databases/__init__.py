"""Commands that change running databases, such as switchover and failover.

There is a module for each command, such as switchover.py. Its function `make_plan` checks the state and returns a
plan. `carry_out` executes the plan. The code that differs between the replication modes is in one package per
mode. The module `mode` of each package lists the functions that the commands call.
"""
