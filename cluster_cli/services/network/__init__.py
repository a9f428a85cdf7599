"""The service that configures network interfaces, and validates addresses and networks."""
