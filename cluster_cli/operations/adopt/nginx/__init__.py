"""Convert nginx's load balancer configuration to a topology."""
