"""Replace the data of this node's database with a restored copy, or put the previous data back."""
