<cib epoch="5" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
    <resources><primitive id="web" class="systemd" type="widgetd"/></resources>
    <constraints><rsc_location id="cli-prefer-web" rsc="web" role="Started" node="node1" score="INFINITY"/></constraints>
  </configuration>
</cib>
