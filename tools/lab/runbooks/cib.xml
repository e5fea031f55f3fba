<!-- What stage.py adds to the lab's first CIB. The set first-boot is deleted once all nodes have joined. -->
<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="fencing" name="stonith-enabled" value="@FENCING@"/>
    </cluster_property_set>
    <cluster_property_set id="first-boot">
      <nvpair id="first-boot-deadtime" name="dc-deadtime" value="3s"/>
      <nvpair id="first-boot-fencing" name="startup-fencing" value="false"/>
      <nvpair id="first-boot-stop" name="stop-all-resources" value="true"/>
    </cluster_property_set>
  </crm_config>
  <resources>
    <group id="orders-group">
      <meta_attributes id="orders-group-meta">
        <nvpair id="orders-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
      <primitive id="orders-ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="orders-ip-params">
          <nvpair id="orders-ip-ip" name="ip" value="10.20.0.50"/>
          <nvpair id="orders-ip-mask" name="cidr_netmask" value="24"/>
        </instance_attributes>
      </primitive>
      <primitive id="orders" class="systemd" type="orders">
        <operations>
          <op id="orders-start" name="start" interval="0" timeout="100s"/>
          <op id="orders-stop" name="stop" interval="0" timeout="100s"/>
          <op id="orders-monitor" name="monitor" interval="5s" timeout="100s"/>
        </operations>
      </primitive>
    </group>
    <group id="cache-group">
      <meta_attributes id="cache-group-meta">
        <nvpair id="cache-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
      <primitive id="cache-ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="cache-ip-params">
          <nvpair id="cache-ip-ip" name="ip" value="10.20.0.51"/>
          <nvpair id="cache-ip-mask" name="cidr_netmask" value="24"/>
        </instance_attributes>
      </primitive>
      <primitive id="cache" class="systemd" type="cache">
        <operations>
          <op id="cache-start" name="start" interval="0" timeout="100s"/>
          <op id="cache-stop" name="stop" interval="0" timeout="100s"/>
          <op id="cache-monitor" name="monitor" interval="5s" timeout="100s"/>
        </operations>
      </primitive>
    </group>
  </resources>
  <constraints>
    <rsc_location id="orders-home" rsc="orders-group" node="beta" score="50"/>
    <rsc_location id="cache-home" rsc="cache-group" node="alpha" score="50"/>
  </constraints>
</configuration>
