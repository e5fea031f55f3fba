"""The timeline as a picture: its content, and its drawing as SVG, PNG or plotly figure."""
