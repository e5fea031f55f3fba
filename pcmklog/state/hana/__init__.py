"""The system replication of SAP HANA, as the agents of SAPHanaSR record it in the cluster.

attributes.py   the history of the attributes as readings of hosts and sites
sites.py        what keeps a site from taking over, by the values of one moment
takeover.py     from when to when that was so, and the failures of the primary
copies.py       what the attributes show of the copy on each host
barriers.py     what keeps Pacemaker from promoting a secondary that is in sync
own_view.py     what HANA's own tools show in a sosreport

Sources: SUSE/SAPHanaSR 9ca24b18 (SAPHanaSR-angi) and d2034796 (classic), SUSE/SAPHanaSR-ScaleOut a86cb1e: the agents in
ra/, SAPHanaSR-showAttr(8) and ocf_suse_SAPHana(7).
"""
