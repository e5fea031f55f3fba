<cib epoch="7" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config/>
    <nodes/>
    <resources>
      <primitive id="web" class="systemd" type="nginx"/>
    </resources>
  </configuration>
</cib>
