"""What people, tools and scheduled jobs did on the nodes."""
