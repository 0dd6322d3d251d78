package io.engramdb.node.region.group;

import com.google.protobuf.InvalidProtocolBufferException;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.region.group.v1.AddressData;
import io.engramdb.node.region.group.v1.GroupData;
import io.engramdb.node.region.group.v1.RegionData;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** The stored form of a {@link RegionGroup}: a {@link GroupData} in Base64. */
final class GroupCodec {
  private GroupCodec() {}

  static String encode(RegionGroup group) {
    GroupData.Builder data =
        GroupData.newBuilder().setId(group.id()).setOwnId(group.ownId()).setLastId(group.lastId());
    group.regions().forEach(region -> data.addRegions(toData(region)));
    return Base64.getEncoder().encodeToString(data.build().toByteArray());
  }

  private static RegionData toData(Region region) {
    RegionData.Builder data =
        RegionData.newBuilder()
            .setId(region.id())
            .setName(region.name())
            .setState(region.state().name())
            .setSinceMs(region.sinceMs())
            .setTls(region.access().tls())
            .setAuthority(region.access().authority())
            .setPassword(region.password());
    for (Endpoint address : region.access().addresses()) {
      data.addAddresses(AddressData.newBuilder().setHost(address.host()).setPort(address.port()));
    }
    return data.build();
  }

  static RegionGroup decode(String text) {
    GroupData data;
    try {
      data = GroupData.parseFrom(Base64.getDecoder().decode(text));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new IllegalArgumentException("the description of the group is damaged", e);
    }
    List<Region> regions = data.getRegionsList().stream().map(GroupCodec::fromData).toList();
    return new RegionGroup(data.getId(), data.getOwnId(), data.getLastId(), regions);
  }

  private static Region fromData(RegionData data) {
    RegionState state =
        Arrays.stream(RegionState.values())
            .filter(each -> each.name().equals(data.getState()))
            .findAny()
            .orElseThrow(() -> new IllegalArgumentException("a region has an unknown state"));
    List<Endpoint> addresses =
        data.getAddressesList().stream()
            .map(address -> new Endpoint(address.getHost(), address.getPort()))
            .toList();
    RegionAccess access = new RegionAccess(addresses, data.getTls(), data.getAuthority());
    return new Region(
        data.getId(), data.getName(), state, data.getSinceMs(), access, data.getPassword());
  }
}
