"""Count the lines of the host and the applications by their shape, while the logs are read.

`variables.py` defines the shape, `counter.py` counts one block, and `rows.py` stores the result as `raw_shape`.
`state/host/logs/shapes.py` puts that on the cluster's clock and answers questions.
"""
