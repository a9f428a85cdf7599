"""Write a topology for machines that already run load balancers and databases."""
