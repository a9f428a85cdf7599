"""Programs for spare nodes, which stand ready to replace a node of a database."""
