"""Convert the load balancer configuration of nginx to a topology."""
