"""Pictures: the timeline as SVG, PNG or plotly figure, and the chart of an incident as SVG or PNG."""
