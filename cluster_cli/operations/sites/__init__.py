"""Commands on databases with two sites. Each has `make_plan` and `carry_out`, like those in cluster_cli.databases.

The commands only change the record that names the active site, and wait. The nodes do the rest by themselves
(cluster_node/sites), so an interrupted command can always be finished by running it again.
"""
