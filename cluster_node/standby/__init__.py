"""Programs for a standby node. It keeps a delayed replica, called a "copy", of each MariaDB database.

Each copy runs in a separate database server.
"""
