<cib epoch="5" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="node1"/></nodes>
    <resources>
      <primitive id="relay" class="systemd" type="router">
        <operations><op id="relay-monitor" name="monitor" interval="10s" timeout="60s"/></operations>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
</cib>
