<cib epoch="5" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
    <resources><primitive id="cache" class="systemd" type="redis-server"/></resources>
    <constraints/>
  </configuration>
</cib>
