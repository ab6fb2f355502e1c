<!-- Nothing records an unfencing of alpha, so disk stops for one. web may run there too. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test">
        <meta_attributes id="power-meta">
          <nvpair id="power-provides" name="provides" value="unfencing"/>
        </meta_attributes>
      </primitive>
      <primitive id="disk" class="ocf" provider="test" type="Agent"/>
      <primitive id="web" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_order id="disk-web" first="disk" then="web"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="disk" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
