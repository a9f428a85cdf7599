"""The interface between the services and the rest of the program.

A service is one part of the stack, such as the database or the firewall (see `cluster_cli.services`). It describes
itself by declarations: its Ansible roles, ports, certificates, secrets, alerts and so on. Services never import
each other; they read each other's declarations through `Cluster`. Start with `Service` in service.py.
"""
