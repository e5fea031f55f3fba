<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="8" num_updates="0" admin_epoch="0" cib-last-written="Thu Nov 26 02:41:45 2026" update-origin="node1" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="3">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="lab"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="a-m" name="monitor" interval="5s" timeout="20s"/>
          <op id="a-st" name="start" interval="0s" timeout="20s"/>
          <op id="a-sp" name="stop" interval="0s" timeout="20s"/>
        </operations>
        <instance_attributes id="a-ia"/>
      </primitive>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="b-m" name="monitor" interval="5s" timeout="20s"/>
          <op id="b-st" name="start" interval="0s" timeout="20s"/>
          <op id="b-sp" name="stop" interval="0s" timeout="20s"/>
        </operations>
        <instance_attributes id="b-ia"/>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
</cib>
