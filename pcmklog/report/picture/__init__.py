"""Pictures: a chart as SVG or PNG, and the chart of the whole bundle for Plotly.

chart.py                    any chart as shapes, which `svg.py` and `png.py` write
bundle_chart.py             the chart of the whole bundle as shapes, with the marks of the findings
plot_data.py, styles.py     the same chart as data for the page's Timeline tab and for `figure.py`
findings.py                 the marks of the findings, which both show
"""
