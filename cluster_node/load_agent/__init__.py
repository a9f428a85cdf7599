"""The agent that tells load balancers how busy a server is."""
