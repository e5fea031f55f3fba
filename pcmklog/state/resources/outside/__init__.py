"""What happened to the cluster's services outside its control: starts, stops and deaths that it did not ask for."""
