"""End-to-end tests on running nodes. They cover what users do with `cluster`, and how a cluster handles faults."""
