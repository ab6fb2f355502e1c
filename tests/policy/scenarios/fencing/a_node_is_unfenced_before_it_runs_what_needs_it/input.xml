<!-- The device gives nodes access to the storage; each node is turned on before the storage starts there. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="gate" class="stonith" type="fence_scsi">
        <meta_attributes id="gate-meta">
          <nvpair id="gate-meta-provides" name="provides" value="unfencing"/>
        </meta_attributes>
      </primitive>
      <primitive id="disk" class="ocf" provider="test" type="Agent">
        <meta_attributes id="disk-meta">
          <nvpair id="disk-meta-requires" name="requires" value="unfencing"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
