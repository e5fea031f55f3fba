"""The page's key `tabs`: what the tabs Cluster, Nodes and Services show.  Start reading at `build.py`.

These modules derive no event.  They select entries of the timeline, and read the final state from its owners.
"""
