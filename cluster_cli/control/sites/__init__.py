"""Implement the commands for databases and shares with two sites.

Each command has the functions `make_plan` and `carry_out`. The nodes store a record that says which site is
active. The commands only change that record, and then wait. The nodes do the rest by themselves (see
cluster_node/sites). So if a command is interrupted, running it again always finishes the work.
"""
