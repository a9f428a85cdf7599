name: shop
provider: podman
lab:
  distance: {round_trip: 20, loss: 0.5%}
nodes:
  a: {site: east}
  b: {site: west}
