---
distance_round_trip_ms: 20
distance_loss_percent: 0
# Addresses of the nodes and virtual IPs at other sites.
distance_remote_addresses: []
# Virtual IPs that can move between this site and another site.
distance_moving_addresses: []
