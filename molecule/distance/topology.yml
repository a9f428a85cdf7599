---
name: m-distance
provider: podman
network: {subnet: 10.89.220.0/24}
lab:
  distance: {round_trip: 20ms, loss: 0.5}

nodes:
  east1: {site: east}
  west1: {site: west}
